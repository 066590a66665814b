#include "api/core/sql.h"

#include "types/type_parts.h"

namespace aerolith::api {

Sql& Sql::add(SqlText text) {
    text_ += text.text;
    return *this;
}

Sql& Sql::add(const Sql& fragment) {
    for (std::size_t at = 0, count = fragment.parameters_.size(); at < count; ++at) {
        placeholders_.push_back(text_.size() + fragment.placeholders_[at]);
        parameters_.push_back(fragment.parameters_[at]);
    }
    text_ += fragment.text_;
    return *this;
}

Sql& Sql::separate(SqlText separator) {
    return empty() ? *this : add(separator);
}

Sql& Sql::name(std::string_view identifier) {
    text_ += '"';
    for (const char character : identifier) {
        if (character == '"') text_ += '"';
        text_ += character;
    }
    text_ += '"';
    return *this;
}

Sql& Sql::name(std::string_view schema, std::string_view identifier) {
    return name(schema).add(".").name(identifier);
}

Sql& Sql::parameter(std::optional<std::string_view> value) {
    text_ += '$';
    placeholders_.push_back(text_.size());
    parameters_.emplace_back(value);
    return *this;
}

Sql& Sql::literal(std::string_view value) {
    // The meaning of an escape string does not depend on standard_conforming_strings.
    text_ += value.find('\\') == std::string_view::npos ? " '" : " E'";
    for (const char character : value) {
        if (character == '\'' || character == '\\') text_ += character;
        text_ += character;
    }
    text_ += '\'';
    return *this;
}

Sql& Sql::number(std::int64_t value) {
    if (value < 0) text_ += ' ';  // After a minus sign, a second one would start a comment.
    text_ += std::to_string(value);
    return *this;
}

std::string Sql::text() const {
    std::string text;
    text.reserve(text_.size() + 2 * placeholders_.size());
    std::size_t copied = 0, number = 0;
    for (const std::size_t offset : placeholders_) {
        text.append(text_, copied, offset - copied) += std::to_string(++number);
        copied = offset;
    }
    text.append(text_, copied);
    return text;
}

Sql compose_all(SqlText pattern, std::initializer_list<const Sql*> parts) {
    Sql sql;
    for (const Sql* part : parts) {
        SqlText before = pattern;
        before.text = pattern.text.substr(0, pattern.text.find("{}"));
        pattern.text = pattern.text.substr(before.text.size() + 2);
        sql.add(before).add(*part);
    }
    sql.add(pattern);
    return sql;
}

std::string quoted_element(std::string_view text) {
    std::string quoted;
    append_quoted_element(text, quoted);
    return quoted;
}

}  // namespace aerolith::api
