#pragma once

#include "extensions/support/boolean_query.h"

// Label paths, and the conditions on them (PostgreSQL manual, F.23). Every condition has the same interface: parse()
// reads the operand, matches() tests a path, and terms() returns an index query for a superset of the matches.
namespace aerolith::ltree {

inline constexpr std::size_t kMaxLevels = 65535;
using Labels = std::vector<std::string_view>;

/// Splits a valid path at its dots. The empty path has no labels.
Labels labels_of(std::string_view path);
/// Appends the index terms of a path: one for each label, one for each ancestor, and one for the whole path.
Status path_terms(std::string_view path, TermList& out);
/// Returns the elements of an array of paths or patterns. Fails if it has NULLs or several dimensions.
Result<Labels> elements_of(std::string_view array);

/// An ltree value. It is stored as text; a dot sorts before all label characters, so byte order is tree order.
struct Path {
    static Result<Path> parse(std::string_view text);
    std::string_view text() const { return path; }
    TermQuery terms() const;
    std::string_view path;
};

/// Matches a path and its ancestors.
struct AncestorOf {
    static Result<AncestorOf> parse(std::string_view path) { return AncestorOf{path}; }
    bool matches(std::string_view path) const;
    TermQuery terms() const;
    std::string_view descendant;
};

/// Matches a path and its descendants.
struct DescendantOf {
    static Result<DescendantOf> parse(std::string_view path) { return DescendantOf{path}; }
    bool matches(std::string_view path) const { return AncestorOf{path}.matches(ancestor); }
    TermQuery terms() const;
    std::string_view ancestor;
};

/// An lquery value.
struct Pattern {
    struct Level {
        std::vector<std::string> words;  ///< the alternatives, with their modifiers; empty for *
        bool negated = false, has_count = false;
        std::size_t low = 1, high = 1;
    };
    static Result<Pattern> parse(std::string_view text);
    std::string text() const;
    bool matches(std::string_view path) const;
    TermQuery terms() const;
    std::vector<Level> levels;
};

/// An lquery[] value, which matches if any element does.
struct AnyPattern {
    static Result<AnyPattern> parse(std::string_view array);
    bool matches(std::string_view path) const;
    TermQuery terms() const;
    std::vector<Pattern> patterns;
};

/// An ltxtquery value.
struct WordQuery {
    static Result<WordQuery> parse(std::string_view text);
    std::string text() const { return query.text(); }
    bool matches(std::string_view path) const;
    TermQuery terms() const;
    BooleanQuery query;
};

}  // namespace aerolith::ltree
