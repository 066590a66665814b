#pragma once

#include "parser/ast/type_name.h"

namespace aerolith::ast {

/// A generic option, name [= value], as used by WITH (...), COPY, EXPLAIN, CREATE ROLE, CREATE DATABASE and CREATE
/// SEQUENCE. The value is stored as written; the code that consumes the option interprets it.
struct Option {
    enum class Type : std::uint8_t {
        kNone,     ///< Only the name was given.
        kString,  ///< A quoted string or a word (true, on, csv), in `text`.
        kInteger,  ///< An integer, in `integer`.
        kNumeric,  ///< Any other number, as written, in `text`.
        kBoolean,  ///< A keyword such as NOLOGIN or NO CYCLE; `integer` is 0 or 1.
        kType,  ///< A type, as in AS bigint, in `type_name`.
        kName,  ///< Names, as in OWNED BY a.b or FORCE_QUOTE (a, b), in `names`.
        kStar,  ///< An asterisk, as in FORCE_QUOTE *.
    };
    std::string_view name;
    std::string_view name_space;  ///< The prefix, such as toast in toast.autovacuum_enabled.
    Type type = Type::kNone;
    std::string_view text;
    std::int64_t integer = 0;
    const TypeName* type_name = nullptr;
    List<Identifier> names;
    int location = -1;
};

}  // namespace aerolith::ast
