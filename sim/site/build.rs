//! Tells Emscripten how to link the two programs.

const BOTH: &[&str] = &[
    // The `wasm-opt` of conda-forge is too old for higher levels.
    "-O1",
    "-sALLOW_MEMORY_GROWTH",
    // As on Linux. Below all other memory, a stack that overflows traps and overwrites nothing.
    "-sSTACK_SIZE=8MB",
    "-Wl,--stack-first",
    // Panics need only these two libraries of C++. Emscripten would compile all of them first.
    "-sDEFAULT_TO_CXX=0",
    "-lc++abi",
    "-lunwind",
];

/// `page/worker.js` starts the program, and calls `main` for each request.
const SIMULATOR: &[&str] = &[
    "-sENVIRONMENT=worker",
    "-sMODULARIZE",
    "-sEXPORT_NAME=startSimulator",
    "-sINVOKE_RUN=0",
    "-sEXPORTED_RUNTIME_METHODS=FS",
    "-sDYNAMIC_EXECUTION=0",
];

/// Node.js runs the program, with the real files and the real exit code.
const PAGES: &[&str] = &["-sENVIRONMENT=node", "-sNODERAWFS", "-sEXIT_RUNTIME"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "emscripten") {
        for (program, own) in [("simulator", SIMULATOR), ("pages", PAGES)] {
            for argument in BOTH.iter().chain(own) {
                println!("cargo::rustc-link-arg-bin={program}={argument}");
            }
        }
    }
}
