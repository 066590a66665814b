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

/// Records and replays the symbol table of a stored tree (catalog/bound_tree.h), such as a view or a CHECK constraint.
/// While a definition is created, every name resolution is recorded. When the stored tree is bound later, the
/// resolutions are replayed, and a name without an entry can only resolve to a built-in object. In an ordinary
/// statement the class is inactive, and its methods return the current state of the catalog.
class Symbols {
  public:
    explicit Symbols(const Catalog& catalog) : catalog_(catalog) {}

    struct State {
        const BoundTree* tree = nullptr;
        /// Equals `tree` while that is being created; otherwise null
        BoundTree* recorded = nullptr;
    };
    [[nodiscard]] ScopedValue<State> record(BoundTree& tree) { return {state_, {&tree, &tree}}; }
    [[nodiscard]] ScopedValue<State> replay(const BoundTree& tree) { return {state_, {&tree}}; }
    /// Restricts name resolution to built-in objects, for SQL that the server supplies.
    [[nodiscard]] ScopedValue<State> built_ins_only();
    bool is_active() const { return state_.tree != nullptr; }
    bool is_recording() const { return state_.recorded != nullptr; }
    bool is_replaying() const { return is_active() && !is_recording(); }

    /// The kind of object that a symbol names. These values are persisted and must never change.
    enum class Kind : char {
        kRelation = 'r',
        kType = 't',
        kFunction = 'f',
        kOperator = 'o',
        kConstraint = 'c',
        kCollation = 'l',
        kAncestorRow = 'a',  ///< the target of a cast to an ancestor's row type
    };
    /// Returns the symbol table key for a name as written, including the operand `types` if the name is overloaded.
    /// Returns an empty string unless recording or replaying, so that ordinary statements allocate nothing.
    std::string key(Kind kind, std::span<const std::string_view> name,
                    std::span<const Oid> types = {}) const;
    /// Returns the object recorded for `key`, or kInvalidOid if there is none or no tree is being replayed.
    Oid find(const std::string& key) const;
    /// Records that `key` resolved to `object`. Like all note*() methods, does nothing unless recording.
    void note(const std::string& key, Oid object);
    /// Records that the definition being created depends on an object or column.
    void note_use(ObjectUse use);
    void note_collation(const std::string& name);
    /// Records that the definition being created depends on the columns in `expr`, of those that name_columns()
    /// registered.
    void note_columns(const Expr& expr);

    /// Returns the value that `literal` had as `type` when the stored definition was created, or nullopt if none was
    /// recorded. Fails with 42804 if the type is composite and the type of one of its fields has since changed.
    Result<std::optional<Value>> find_constant(std::string_view literal, Type type) const;
    void note_constant(std::string_view literal, Type type, const Value& value);

    /// Returns the built-in cast, or the user-defined cast that existed when the stored definition was created; nullopt
    /// if there is neither.
    std::optional<CastSpec> find_cast(Oid source, Oid target);

    /// Returns the name that the relation's schema had when the stored definition was created.
    std::string schema_name(const RelationDescriptor& relation);
    /// Returns the name that `table`, to which the stored definition belongs, had when the definition was created.
    std::string_view own_table_name(const RelationDescriptor& table) const;

    /// Returns whether `alias` names the row to which a stored check, policy or trigger condition applies.
    bool is_own_row(std::string_view alias) const;
    /// Renames the columns of `table`, starting at position `first`, to the names that they had when the stored
    /// definition was created, and hides those added later. `present` lists the corresponding current columns of the
    /// relation or type `owner`, in order.
    void name_columns(ScopeTable& table, Oid owner, std::span<const BoundColumn> present,
                      std::size_t first = 0);
    /// Renames the columns of `table`, starting at position `first`, to the names that the fields of the row type
    /// `type` had when the stored definition was created. See name_columns().
    void name_fields(ScopeTable& table, Oid type, std::size_t first);

    /// Returns the column that the stored definition calls `name`, or null. Records a dependency on it.
    const ColumnDescriptor* find_column(const RelationDescriptor& table, std::string_view name);
    /// Returns the current name of the field that the stored definition calls `name`, and records a dependency on it.
    std::string_view field_name(Oid type, std::string_view name);
    /// Returns, for each current field of `type`, its name in the stored definition, or an empty name if it was added
    /// later. Records a dependency on every field. Returns an empty list unless recording or replaying.
    std::vector<std::string> field_names(Oid type);
    /// Returns, for each current field of `type`, its position when the stored definition was created, or -1 if it was
    /// added later. Returns an empty list unless a definition that uses the type is being replayed.
    std::vector<std::ptrdiff_t> field_positions(Oid type);

  private:
    /// The relation or composite type that defines a row type.
    struct RowOwner {
        Oid oid = kInvalidOid;
        std::span<const ColumnDescriptor> columns;
    };
    RowOwner owner_of(Oid type) const;
    const std::vector<BoundColumn>* row_of(Oid owner) const;
    void note_row(const RowOwner& owner);
    void note_rows_in(Oid type);
    const ColumnDescriptor* find_in(const RowOwner& owner, std::string_view name);
    Result<Value> with_current_fields(Value value) const;

    const Catalog& catalog_;
    State state_;
    // The catalog column behind each plan column; filled only while recording
    std::map<ColumnId, ObjectUse> sources_;
};

/// Returns the numbers and names of the columns that are not dropped.
std::vector<BoundColumn> live_columns(std::span<const ColumnDescriptor> columns);

}  // namespace aerolith
