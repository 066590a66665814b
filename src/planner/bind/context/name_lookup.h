#pragma once

#include <string>
#include <vector>

#include "common/scoped_value.h"
#include "parser/ast/table_ref.h"
#include "planner/bind/bind_environment.h"

namespace aerolith {

class StatementUses;
struct TypeInfo;

/// Finds the relations and types that names stand for, by their schemas or by the search path.
class NameLookup {
  public:
    NameLookup(const BindEnvironment& environment, StatementUses& uses)
        : environment_(environment), uses_(uses) {}

    /// Returns the schema that qualifies a name, or null if there is none. Fails with 42501 if the
    /// user wrote the name and lacks USAGE.
    Result<const SchemaDescriptor*> find_schema(std::string_view name, int location) const;
    /// The same check for a name that may be unqualified.
    Status use_schema_of(const ast::ObjectName& name) const;

    Result<RelationPtr> find_relation(const ast::RelationName& name, bool missing_ok = false) const;
    Result<Type> bind_type_name(const ast::TypeName& name) const;
    std::string schema_name(const RelationDescriptor& relation) const;

    /// See InsideDefinition.
    [[nodiscard]] ScopedValue<int> enter_definition() { return {depth_, depth_ + 1}; }
    int definition_depth() const { return depth_; }

    /// A relation, function or type of the catalog that was named, without a schema if `location`
    /// is one.
    struct Named {
        Oid object, schema;
        int location;
    };
    /// From now on somebody wants to know them.
    void report_to(std::vector<Named>& named) { named_ = &named; }
    bool is_reporting() const { return named_ != nullptr; }
    void note_name(const ObjectHead& object, bool is_qualified, int location) const {
        // Within a definition it is a place in another text.
        if (named_)
            named_->push_back(
                {object.oid, object.schema, is_qualified || depth_ > 0 ? -1 : location});
    }
    /// Writes the schemas of those that were reported into the text that was bound.
    void qualify(std::string& sql) const;

  private:
    const TypeInfo* find_own_type(const ast::ObjectName& name) const;

    const BindEnvironment& environment_;
    StatementUses& uses_;
    int depth_ = 0;
    std::vector<Named>* named_ = nullptr;
};

}  // namespace aerolith
