#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith::api {

/// SQL text that is a compile-time constant, and therefore cannot come from a request.
struct SqlText {
    // NOLINTNEXTLINE(google-explicit-constructor)
    consteval SqlText(const char* text) : text(text) {}
    std::string_view text;
};

/// A statement or a fragment of one, with its parameters. Run-time strings can enter it only as parameters, quoted
/// identifiers or quoted literals, which rules out SQL injection. For example:
///
///     Sql("SELECT doc FROM ").name(schema, table).add(" WHERE id = ").parameter(id)
class Sql {
  public:
    Sql() = default;
    explicit Sql(SqlText text) : text_(text.text) {}

    Sql& add(SqlText text);
    /// Appends a fragment with its parameters, which are renumbered.
    Sql& add(const Sql& fragment);
    /// Appends `separator` unless this fragment is empty.
    Sql& separate(SqlText separator);
    /// Appends a quoted identifier.
    Sql& name(std::string_view identifier);
    /// Appends a quoted, schema-qualified name.
    Sql& name(std::string_view schema, std::string_view identifier);
    /// Appends a placeholder for a value in text format, or for NULL if it is nullopt. The server infers the type
    /// unless a cast follows.
    Sql& parameter(std::optional<std::string_view> value);
    /// Appends a quoted string constant. Use it where a parameter cannot stand: in DDL, and in expressions that must
    /// match an index.
    Sql& literal(std::string_view value);
    /// Appends an integer constant.
    Sql& number(std::int64_t value);

    /// Replaces the value of the parameter at `index`, which counts from 0.
    void set_parameter(std::size_t index, std::optional<std::string> value) {
        parameters_[index] = std::move(value);
    }

    bool empty() const { return text_.empty(); }
    /// Returns the length of the text in bytes, without the numbers of the placeholders.
    std::size_t text_size() const { return text_.size(); }
    /// Returns the statement with the placeholders $1, $2 and so on.
    std::string text() const;
    const std::vector<std::optional<std::string>>& parameters() const { return parameters_; }

  private:
    std::string text_;
    std::vector<std::size_t> placeholders_;  // the offset in text_ of each parameter
    std::vector<std::optional<std::string>> parameters_;
};

/// Returns `pattern` with each "{}" replaced by the next of `parts`.
Sql compose_all(SqlText pattern, std::initializer_list<const Sql*> parts);
template <class... Parts>
Sql compose(SqlText pattern, const Parts&... parts) {
    return compose_all(pattern, {&parts...});
}

/// Returns the qualified name of a table, function or type.
inline Sql qualified(const auto& object) {
    return Sql().name(object.schema, object.name);
}

/// Returns `keyword` followed by `body`, or an empty fragment if `body` is empty.
inline Sql clause(SqlText keyword, const Sql& body) {
    return body.empty() ? Sql() : Sql(keyword).add(body);
}

/// Returns `text` in double quotes with backslash escapes, as an element of an array constant.
std::string quoted_element(std::string_view text);

}  // namespace aerolith::api
