#pragma once

#include "parser/ast/node.h"

namespace aerolith::ast {

enum class StatementKind : std::uint8_t {
#define STATEMENT(name, header) k##name,
#include "parser/ast/statements.def"
#undef STATEMENT
};

/// Returns the name of `kind`, such as "Select" or "CreateTable", for logs and tests.
constexpr std::string_view statement_kind_name(StatementKind kind) {
    constexpr std::string_view kNames[] = {
#define STATEMENT(name, header) #name,
#include "common/assert.h"
#include "parser/ast/statements.def"
#undef STATEMENT
    };
    return kNames[static_cast<int>(kind)];
}

/// Base class of all statement nodes. Check `kind` or is<T>() before downcasting with as<T>(), or use try_as<T>(),
/// which returns nullptr for another kind.
struct Statement {
    StatementKind kind;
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

  protected:
    explicit Statement(StatementKind k) : kind(k) {}
};

template <StatementKind K>
struct StatementOf : Statement {
    static constexpr StatementKind kKind = K;
    StatementOf() : Statement(K) {}
};

}  // namespace aerolith::ast
