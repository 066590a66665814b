#pragma once

#include "api/graphql/language/type_system.h"
#include "api/schema/model.h"

namespace aerolith::api::graphql {

/// Returns whether a type maps to a list. Arrays with an unusual text format map to Opaque instead.
bool maps_to_list(const schema::DataType& type);

/// Maps SQL data types to GraphQL scalars, enums and lists, and to the input types that filter them.
class ScalarTypes {
  public:
    explicit ScalarTypes(TypeSystem& types);

    /// Returns the nullable type of a value.
    TypeRef type_of(const schema::DataType& type);
    /// Returns the input type with the operators that apply to a value.
    TypeRef filter_of(const schema::DataType& type);

  private:
    const NamedType* named_type(const schema::DataType& type);
    const NamedType* enum_type(const schema::DataType& type);

    TypeSystem& types_;
    std::map<Oid, const NamedType*> by_oid_;
    std::map<std::string, const NamedType*> filters_;
};

}  // namespace aerolith::api::graphql
