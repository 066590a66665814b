#pragma once

#include <string>
#include <vector>

#include "common/scoped_value.h"
#include "parser/ast/table_ref.h"
#include "planner/bind/bind_environment.h"

namespace aerolith {

class StatementUses;
class Symbols;
struct TypeInfo;
struct VirtualTable;

/// Resolves relation and type names through their schema or the search path. Inside a definition stored in the catalog
/// (a BoundTree), resolves them through its symbol table instead.
class NameLookup {
  public:
    NameLookup(const BindEnvironment& environment, StatementUses& uses, Symbols& symbols)
        : environment_(environment), uses_(uses), symbols_(symbols) {}

    /// Returns the schema that qualifies a name, or null if there is none. Fails with 42501 if the
    /// user wrote the name and lacks USAGE.
    Result<const SchemaDescriptor*> find_schema(std::string_view name, int location) const;
    /// Fails with 42501 if `name` is schema-qualified and the user lacks USAGE on that schema.
    Status use_schema_of(const ast::ObjectName& name) const;

    /// Looks up a stored relation. If it does not exist, returns null if `missing_ok` and otherwise fails with 42P01.
    Result<RelationPtr> find_relation(const ast::RelationName& name, bool missing_ok = false) const;
    /// The relation or system table that a name in FROM refers to. Exactly one field is set.
    struct Source {
        RelationPtr relation;
        const VirtualTable* system = nullptr;
    };
    Result<Source> find_source(const ast::RelationName& name) const;
    /// Resolves a type name and its modifiers. If `is_used` is false, the view or other definition being created
    /// records no dependency on the type.
    Result<Type> bind_type_name(const ast::TypeName& name, bool is_used = true) const;
    /// Resolves the name in a COLLATE clause on a value of `type`. Fails with 42704 if the collation does not exist,
    /// with 42804 if the type is not collatable, and with 0A000 for a nondeterministic collation on citext.
    Result<const Collation*> bind_collation(const ast::ObjectName& name, Type type,
                                            int location) const;
    std::string schema_name(const RelationDescriptor& relation) const;

    /// Increases definition_depth(), the number of views, rules and policies being expanded, until the returned guard
    /// is destroyed.
    [[nodiscard]] ScopedValue<int> enter_definition() { return {depth_, depth_ + 1}; }
    int definition_depth() const { return depth_; }

  private:
    std::span<const Oid> search_path() const;
    std::string key_of(const ast::RelationName& name) const;
    Result<RelationPtr> look_up_relation(const ast::RelationName& name, bool missing_ok) const;
    const VirtualTable* look_up_system_table(const ast::RelationName& name) const;
    Result<const TypeInfo*> look_up_type(const ast::ObjectName& name) const;
    Result<const Collation*> look_up_collation(const ast::ObjectName& name) const;
    const TypeInfo* find_user_defined_type(const ast::ObjectName& name) const;

    const BindEnvironment& environment_;
    StatementUses& uses_;
    Symbols& symbols_;
    int depth_ = 0;
};

}  // namespace aerolith
