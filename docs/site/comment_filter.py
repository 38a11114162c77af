#!/usr/bin/env python3
"""Input filter of Doxygen: prints a header with its plain comments turned into Doxygen comments.

- A comment documents the declaration below it, or the declaration on its own line.
- A comment that opens a paragraph (lines between blank lines) documents all declarations of the paragraph, unless
  the paragraph has another comment. Special members are not covered.
- An unindented comment that is followed by a blank line or a namespace documents the file.
- A comment such as `// -- Replies` is the heading of the members up to the next heading or the private section.
- Within a comment, indented lines are code, and so is text in backquotes. Nothing else is markup.

Implementation details are blanked out. Line numbers do not change.
"""
import re
import sys

COMMENT = re.compile(r'''((?:[^"'/]|"(?:\\.|[^"\\])*"|'\\?.'|'|/(?!/))*)// ?(.*)''')
NOT_DOCUMENTATION = re.compile(r"namespace\b|NOLINT|clang-format ")
# A closing brace, a destructor, an assignment, or a copy or move constructor.
NOT_COVERED = re.compile(r" *(\}|(virtual )?~|\w+& operator=|(\w+)\((const )?\3&)")
# Internal namespaces (one with a single line has no closing comment), specialisations in std, and the local
# definitions of GOAKT_X. The Doxyfile defines that macro for enumerators, so a value that it computes is removed, too.
DETAILS = re.compile(r"^namespace (?:goakt::)?(?:internal|detail) \{\n(?:[^\n]*\n\}$|.*?^\}  // namespace [\w:]+$)"
                     r"|^template <[\w ]*>\nstruct std::(?:[^\n]*\};$|.*?^\};)"
                     r"|= 0\n#define.*?#undef \w+|^#define GOAKT_X\(.*?$", re.S | re.M)


def escape(text):
    """Escapes the markup characters outside of backquotes."""
    return re.sub(r'`[^`]+`|([\\@#%"<>&]|--)', lambda match: "\\" * bool(match[1]) + match[0], text)


def markup(texts):
    """Returns the lines of a comment in the markup of Doxygen."""
    result, in_code = [], False
    for index, text in enumerate(texts):
        previous = texts[index - 1] if index else ""
        if not in_code and text.startswith("  ") and (not previous or previous.endswith(":")) and result:
            result[-1] += " @code"
            in_code = True
        elif in_code and text and not text.startswith("  "):
            result[-1] += " @endcode"
            in_code = False
        result.append(text[2:] if in_code else escape(text))
    if in_code:
        result[-1] += " @endcode"
    return result


def indent(line):
    return len(line) - len(line.lstrip())


def other_declarations(lines, start, end):
    """Returns the line numbers of the further declarations that the comment lines[start:end] covers."""
    if lines[start - 1].strip() and not lines[start - 1].endswith(("{", ":")):
        return []
    found, depth = [], indent(lines[start])
    for index in range(end, len(lines)):
        line = lines[index]
        if not line.strip() or indent(line) < depth:
            break
        if indent(line) == depth and COMMENT.match(line):
            return []
        if index > end and indent(line) == depth and lines[index - 1].endswith((";", "}")) and not NOT_COVERED.match(line):
            found.append(index)
    return found


def convert(lines):
    result, start = list(lines), 0
    while start < len(lines):
        match, end = COMMENT.match(lines[start]), start + 1
        if match and not NOT_DOCUMENTATION.match(match[2]):
            code = match[1]
            while end < len(lines) and lines[end].startswith(" " * len(code) + "//"):
                end += 1
            texts = markup([line[len(code) + 3:] for line in lines[start:end]])
            stands_alone = end == len(lines) or not lines[end] or lines[end].startswith("namespace ")
            if code.strip():
                result[start:end] = [f"{code}/**< {' '.join(texts)} */"] + [""] * (end - start - 1)
            elif not stands_alone:
                result[start:end] = [f"{code}/// {text}" for text in texts]
                for index in other_declarations(lines, start, end):
                    result[index] = f"/** {' '.join(texts)} */ {lines[index]}"
            elif match[2].startswith("-- "):
                last = next(i for i in range(end, len(lines)) if lines[i].startswith((code + "// -- ", " private:", "};")))
                result[start:end + 1] = [f"/// @name {match[2][3:]}", "/// @{"]
                result[last - 1] += " /** @} */"
            elif not code:
                result[start - 1:end] = [f"{result[start - 1]}/// @file", *(f"/// {text}" for text in texts)]
        start = end
    return result


if __name__ == "__main__":
    with open(sys.argv[1], encoding="utf-8") as header:
        source = DETAILS.sub(lambda match: "\n" * match[0].count("\n"), header.read())
    print("\n".join(convert(source.splitlines())))
