#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "common/assert.h"

// The abstract syntax tree. Its shape follows PostgreSQL's raw parse tree rather than our grammar.
//
// Every node is allocated in the arena of its statement (RawStatement in parser.h) and is freed with the arena. Nodes
// are trivially destructible, hold raw pointers and views into the arena, and are immutable once parsed. A `location`
// is a byte offset into the parsed text, or -1 if unknown.
namespace aerolith::ast {

template <class T>
using List = std::span<const T>;

/// Base class of a family of nodes that an enumeration tells apart. Check `kind` or is<T>() before downcasting with
/// as<T>(), or use try_as<T>(), which returns nullptr for another kind.
template <class Kind>
struct TaggedNode {
    Kind kind;
    int location = -1;

    template <class T>
    bool is() const {
        return kind == T::kKind;
    }
    template <class T>
    const T& as() const {
        ASSERT(kind == T::kKind);
        return static_cast<const T&>(*this);
    }
    template <class T>
    const T* try_as() const {
        return kind == T::kKind ? static_cast<const T*>(this) : nullptr;
    }
};

/// A possibly qualified name of a function, type, operator or similar object. The components are already case-folded
/// and truncated to 63 bytes.
struct ObjectName {
    List<std::string_view> parts;
    int location = -1;

    bool empty() const { return parts.empty(); }
    bool qualified() const { return parts.size() > 1; }
    std::string_view base() const { return parts.empty() ? std::string_view{} : parts.back(); }
};

/// [[database.]schema.]relation
struct RelationName {
    std::string_view database;
    std::string_view schema;
    std::string_view name;
    int location = -1;
};

/// An unqualified name and its location, for example an entry in a column list.
struct Identifier {
    std::string_view name;
    int location = -1;
};

}  // namespace aerolith::ast
