use super::*;

#[test]
fn the_seed_decides_the_order_of_threads() {
    let race = |seed| output_with_seed(seed, &case(&["race"]));
    assert_eq!(race(1).split(' ').count(), 24);
    assert_eq!(race(1), race(1));
    assert_ne!(race(1), race(2));
}

#[test]
fn further_calls_of_run_change_nothing() {
    let mut bench = Bench::new(1);
    let program = bench.start(&case(&["race"]));
    for step in 1..50 {
        bench.run_to(Duration::from_millis(125 * step));
        bench.run_once(Duration::ZERO).unwrap();
    }
    assert_eq!(bench.finish(program).unwrap(), output(&case(&["race"])));
}

fn output_with_page(has_page: bool, name: &str) -> String {
    let mut bench = Bench::new(1);
    bench.supervisor.page.take_if(|_| !has_page);
    let program = bench.start(&case(&[name]));
    bench.finish(program).unwrap()
}

#[test]
fn a_run_is_the_same_whether_the_process_or_the_supervisor_answers_its_clock_reads() {
    let [inside, outside] = [true, false].map(|it| output_with_page(it, "many_readings"));
    assert!(inside.starts_with("hash="), "{inside}");
    assert_eq!(inside, outside);
}

#[test]
fn few_clock_reads_stop_for_the_supervisor() {
    let [inside, outside] =
        [true, false].map(|it| output_with_page(it, "stops_of_readings").parse::<u32>().unwrap());
    assert!(inside < 90 && outside >= 900, "{inside} and {outside} stops for 900 reads");
}

#[test]
fn each_seed_and_each_program_has_its_own_random_bytes() {
    let draw = |seed| {
        let mut bench = Bench::new(seed);
        let uuid = shell("cat /proc/sys/kernel/random/uuid");
        let commands = [case(&["randomness"]), case(&["randomness"]), uuid];
        let programs = commands.map(|command| bench.start(&command));
        programs.map(|program| bench.finish(program).unwrap()).join(" ")
    };
    assert_eq!(draw(1), draw(1));
    let both = format!("{} {}", draw(1), draw(2));
    assert_eq!(both.split(' ').collect::<std::collections::BTreeSet<_>>().len(), 14, "{both}");
}

#[test]
fn ids_addresses_and_cycles_are_made_up() {
    let mut bench = Bench::new(1);
    let programs = [bench.start(&case(&["identity"])), bench.start(&case(&["identity"]))];
    assert_eq!(
        programs.map(|program| bench.finish(program).unwrap()),
        ["5000001 5000001 60 60 2000", "5100001 5100001 60 60 2000"]
    );
}

#[test]
fn a_parent_and_its_child_agree_on_their_ids() {
    let script = "sh -c 'echo $$ $PPID' & wait; echo $! $$; nproc";
    assert_eq!(output(&shell(script)), "5000002 5000001 5000002 5000001 1");
}

#[test]
fn a_jvm_gets_the_users_options_and_no_sampler() {
    let mut command = shell("echo $JAVA_TOOL_OPTIONS");
    assert_eq!(output(command.env("JAVA_TOOL_OPTIONS", "-Xmx1g")), "-Xmx1g -XX:-UsePerfData");
    assert_eq!(output(command.env_remove("JAVA_TOOL_OPTIONS")), "-XX:-UsePerfData");
}

#[test]
fn a_service_gets_the_same_temporary_folder_again_unless_it_has_left_a_file() {
    let parent = Scratch::new("folders");
    fs::create_dir(&parent.0).unwrap();
    let made = |command: &str| {
        let mut bench = Bench::new(1);
        let program = bench.start(&shell(&format!(
            "it=$(mktemp -d -p {}); {command} $it/work; echo $it",
            parent.0
        )));
        bench.supervisor.set_host(program, 1);
        bench.finish(program).unwrap()
    };
    let (first, second) = (made("mkdir"), made("touch"));
    assert_eq!(first, second);
    assert!(PathBuf::from(second).join("work").exists());
    fs::remove_dir_all(&parent.0).unwrap();
}
