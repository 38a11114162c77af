"""Finds the reports of sanitizers, also those of processes whose exit code and output no test looks at."""
import os
import re

from support.processes import logs

OPTIONS = {
    "ASAN_OPTIONS": "detect_stack_use_after_return=0:strict_string_checks=1",
    "UBSAN_OPTIONS": "print_stacktrace=1",
    "TSAN_OPTIONS": "halt_on_error=1:second_deadlock_stack=1",
}
REPORT = re.compile(r"^.*(ERROR: \w+Sanitizer|WARNING: ThreadSanitizer|:\d+: runtime error: )", re.MULTILINE)


def environment(folder):
    """Returns the variables that make sanitizers write to files in the folder. Options of the caller take precedence."""
    return {name: ":".join(filter(None, (options, f"log_path={folder}/sanitizer", os.environ.get(name))))
            for name, options in OPTIONS.items()}


def reports(folder):
    """Logs are searched too, because the UBSan of g++ ignores log_path."""
    texts = {path: path.read_text(encoding="utf-8", errors="replace") for path in (*folder.glob("sanitizer.*"), *logs(folder))}
    return [f"{path.relative_to(folder)}:\n{text[found.start():]}" for path, text in texts.items() if (found := REPORT.search(text))]
