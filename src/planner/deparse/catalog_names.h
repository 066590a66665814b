#pragma once

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "functions/text/text_functions.h"

namespace aerolith {

/// Formats the names of catalog objects, schema-qualified if the search path would not find them. An empty search path
/// qualifies every relation, which gives names that mean the same in every session.
struct CatalogNames {
    const Catalog& catalog;
    std::vector<Oid> search_path;
    bool quotes_all = false;  // the setting quote_all_identifiers

    std::string quoted(std::string_view name) const { return quoted_name(name, quotes_all); }
    /// Returns the quoted name of a stored or system relation, or an empty string if it does not exist.
    std::string relation(Oid oid) const;
    /// Returns the unqualified, unquoted name of a relation, or an empty string if it does not exist.
    std::string bare_relation(Oid oid) const;
    /// Returns the SQL name of a type, such as "numeric(8,2)[]" or "s.mood".
    std::string type(Type type) const;
    /// Returns the name of a function or procedure, without its argument types.
    std::string routine(const FunctionDescriptor& function) const;
    /// Returns the name of a text search configuration or dictionary. `type` is regconfig or regdictionary.
    std::string text_search(Oid type, const ObjectHead& object) const;
    /// Returns the name of an object of catalog/object_kinds.h that its schema and name identify.
    std::string object(const ObjectHead& head) const;
    /// Returns the name of the collation whose Collation::name is `key`.
    std::string collation(std::string_view key) const;
    /// Returns the name of an operator, such as "+" or "s.+".
    std::string operator_name(const OperatorSpec& op) const;
    /// Returns an operator's name with its operand types, such as "s.+(integer,text)".
    std::string operator_signature(const OperatorSpec& op) const;

  private:
    std::string in_schema(const ObjectHead& object, bool is_found) const;
    bool is_visible(Oid oid, std::string_view name) const;
};

}  // namespace aerolith
