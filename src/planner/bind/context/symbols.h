#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "catalog/catalog.h"
#include "common/scoped_value.h"
#include "planner/bind/scope.h"

namespace aerolith {

/// The binder's access to the symbol table of a stored tree (catalog/bound_tree.h). While a
/// definition is created, every resolution is recorded. While a stored tree is bound, resolutions
/// are replayed, and a name that has no entry can only find a built-in object. In an ordinary
/// statement the class is inactive, and its methods return the catalog's present state.
class Symbols {
  public:
    explicit Symbols(const Catalog& catalog) : catalog_(catalog) {}

    struct State {
        const BoundTree* tree = nullptr;
        BoundTree* recorded = nullptr;  ///< the same tree, while it is being created
    };
    [[nodiscard]] ScopedValue<State> record(BoundTree& tree) { return {state_, {&tree, &tree}}; }
    [[nodiscard]] ScopedValue<State> replay(const BoundTree& tree) { return {state_, {&tree}}; }
    /// For SQL that the server itself supplies.
    [[nodiscard]] ScopedValue<State> built_ins_only();
    bool is_active() const { return state_.tree != nullptr; }
    bool is_recording() const { return state_.recorded != nullptr; }
    bool is_replaying() const { return is_active() && !is_recording(); }

    /// The values are stored: never change them.
    enum class Kind : char {
        kRelation = 'r',
        kType = 't',
        kFunction = 'f',
        kNamedArguments = 'n',  ///< the function whose parameter names order a call's arguments
        kOperator = 'o',
        kConstraint = 'c',
    };
    /// Returns the key of a name as written, with the operand types if the name is overloaded.
    /// Returns an empty string while inactive, so that ordinary statements allocate nothing.
    std::string key(Kind kind, std::span<const std::string_view> name,
                    std::span<const Oid> types = {}) const;
    /// Returns the recorded object, or kInvalidOid if there is none or nothing is replayed.
    Oid find(const std::string& key) const;
    /// These do nothing unless recording.
    void note(const std::string& key, Oid object);
    void note_use(ObjectUse use);
    void note_collation(const std::string& name);
    /// Records a dependency on each column in `expr` that name_columns() has seen.
    void note_columns(const Expr& expr);

    /// Returns the value that the literal had as this type, or nullopt if none was recorded. Fails
    /// with 42804 if the type is composite and one of its fields has another type now.
    Result<std::optional<Value>> find_constant(std::string_view literal, Type type) const;
    void note_constant(std::string_view literal, Type type, const Value& value);

    /// Returns the built-in cast, or the user-defined one that existed when the tree was bound.
    std::optional<CastSpec> find_cast(Oid source, Oid target);

    /// Returns the name by which the tree knows the relation's schema.
    std::string schema_name(const RelationDescriptor& relation);
    /// Returns the name by which the tree knows its own table.
    std::string_view own_table_name(const RelationDescriptor& table) const;

    /// Gives the columns of `table` from position `first` on the names that they have in the tree,
    /// and hides those that were added later. `present` lists these columns of `owner`, in order.
    void name_columns(ScopeTable& table, Oid owner, std::span<const BoundColumn> present,
                      std::size_t first = 0);
    /// The same for the fields of a composite type or table row type.
    void name_fields(ScopeTable& table, Oid type, std::size_t first);

    /// Returns the column that the tree calls `name`, or null. Records a dependency on it.
    const ColumnDescriptor* find_column(const RelationDescriptor& table, std::string_view name);
    /// Returns the present name of the field that the tree calls `name`. Records a dependency on it.
    std::string_view field_name(Oid type, std::string_view name);
    /// Returns, for each present field of the type, its name in the tree; an empty name for a field
    /// that was added later. Records a dependency on all of them. Returns no names while inactive.
    std::vector<std::string> field_names(Oid type);
    /// Returns, for each present field of the type, its position when the tree was bound, or -1.
    /// Returns no positions unless the tree is replayed and knows the type.
    std::vector<std::ptrdiff_t> field_positions(Oid type);

  private:
    /// The relation or composite type behind a row type.
    struct RowOwner {
        Oid oid = kInvalidOid;
        std::span<const ColumnDescriptor> columns;
    };
    RowOwner owner_of(Oid type) const;
    const std::vector<BoundColumn>* row_of(Oid owner) const;
    void note_row(const RowOwner& owner);
    void note_rows_in(Oid type);
    const ColumnDescriptor* find_in(const RowOwner& owner, std::string_view name);
    Result<Value> with_present_fields(Value value) const;

    const Catalog& catalog_;
    State state_;
    std::map<ColumnId, ObjectUse> sources_;  // while recording
};

/// Returns the numbers and names of the columns that are not dropped.
std::vector<BoundColumn> live_columns(std::span<const ColumnDescriptor> columns);

}  // namespace aerolith
