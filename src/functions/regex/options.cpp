#include "functions/regex/options.h"

#include "functions/regex/parser.h"

namespace aerolith {

bool apply_option(char32_t letter, RegexOptions& options) {
    using Dialect = RegexOptions::Dialect;
    switch (letter) {
        case 'b':
            options.dialect = Dialect::kBasic;
            return true;
        case 'e':
            options.dialect = Dialect::kExtended;
            return true;
        case 'q':
            options.dialect = Dialect::kLiteral;
            return true;
        case 'c':
        case 'i':
            options.ignore_case = letter == 'i';
            return true;
        case 'm':
        case 'n':
        case 's':
            options.stop_at_newline = options.anchor_at_newline = letter != 's';
            return true;
        case 'p':
        case 'w':
            options.stop_at_newline = letter == 'p';
            options.anchor_at_newline = letter == 'w';
            return true;
        case 't':
        case 'x':
            options.expanded = letter == 'x';
            return true;
        default:
            return false;
    }
}

Status read_options(PatternReader& reader, RegexOptions& options) {
    using Dialect = RegexOptions::Dialect;
    auto read_literally = [&] {
        options = {.dialect = Dialect::kLiteral,
                   .ignore_case = options.ignore_case,
                   .is_ascii_ctype = options.is_ascii_ctype};
    };
    if (options.dialect == Dialect::kLiteral) {
        if (options.expanded || options.stop_at_newline || options.anchor_at_newline)
            return invalid_regex("invalid argument to regex function");
        return {};
    }
    if (reader.left() > 3 && reader.eat(U"***")) {
        char32_t director = reader.take();
        if (director == '?') return invalid_regex("invalid regexp (reg version 0.8)");
        if (director == '=') {
            read_literally();
            return {};
        }
        if (director != ':') return invalid_regex("quantifier operand invalid");
        options.dialect = Dialect::kAdvanced;
    }
    if (options.dialect != Dialect::kAdvanced) return {};
    if (!reader.sees(U"(?") || !is_ascii_letter(reader.peek(2))) return {};
    reader.eat(U"(?");
    while (is_ascii_letter(reader.peek()))
        if (!apply_option(reader.take(), options)) return invalid_regex("invalid embedded option");
    if (!reader.eat(')')) return invalid_regex("invalid embedded option");
    if (options.dialect == Dialect::kLiteral) read_literally();
    return {};
}

}  // namespace aerolith
