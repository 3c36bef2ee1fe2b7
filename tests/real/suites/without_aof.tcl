# Some blocks of the files about streams switch the append-only file on. A served Redis refuses that, which would end the
# whole file. This runs a file without those settings, so that only the tests with `DEBUG LOADAOF` fail.
proc run_without_aof {unit} {
    set file [open tests/$unit.tcl]
    set tests [read $file]
    close $file
    set found [regsub -all {\{appendonly yes( aof-use-rdb-preamble no)?( appendfsync always)? ?} $tests "\{" tests]
    if {!$found} {
        error "tests/$unit.tcl switches no append-only file on"
    }
    uplevel 1 $tests
}
