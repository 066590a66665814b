#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith::api::graphql {

/// An input value: a literal of a document, or the value of a variable. All positions are byte offsets in the document.
struct Value {
    /// kJson is a coerced value of the scalar type JSON, and holds its serialized form.
    enum class Kind {
        kNull,
        kBoolean,
        kInt,
        kFloat,
        kString,
        kEnum,
        kJson,
        kVariable,
        kList,
        kObject
    };

    Kind kind = Kind::kNull;
    std::string text{};  ///< A scalar without quotes and escapes, or the name of a variable.
    std::vector<Value> items{};  ///< The elements of a list or the members of an object.
    std::string name{};          ///< Set for an argument or a member of an object.
    int position = -1;

    bool is_null() const { return kind == Kind::kNull; }
    /// Returns the member called `member`, or nullptr.
    const Value* find(std::string_view member) const {
        for (const Value& item : items)
            if (item.name == member) return &item;
        return nullptr;
    }
    /// Like find(), but also returns nullptr if the member is null.
    const Value* non_null(std::string_view member) const {
        const Value* found = find(member);
        return found && !found->is_null() ? found : nullptr;
    }
};

/// A directive is an object whose `name` is the directive and whose members are the arguments.
using Directives = std::vector<Value>;

/// A field, a fragment spread, or a fragment (inline or named).
struct Selection {
    enum class Kind { kField, kSpread, kFragment };

    Kind kind = Kind::kField;
    std::string name;
    std::string key;  ///< The alias of a field, or its name.
    std::string type_condition;
    Value arguments{Value::Kind::kObject};
    Directives directives;
    std::vector<Selection> selections;
    int position = -1;
};

struct VariableDefinition {
    std::string name;
    std::string type;  ///< Without white space, such as "[Int!]".
    std::optional<Value> default_value;
    Directives directives;
    int position = -1;
};

enum class OperationKind { kQuery, kMutation, kSubscription };

struct Operation {
    OperationKind kind = OperationKind::kQuery;
    std::map<std::string, VariableDefinition> variables;
    Selection root;  ///< Has the name, the directives and the selections of the operation.
};

struct Document {
    std::vector<Operation> operations;
    std::map<std::string, Selection> fragments;
};

}  // namespace aerolith::api::graphql
