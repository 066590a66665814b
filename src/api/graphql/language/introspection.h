#pragma once

#include "api/graphql/language/expansion.h"

namespace aerolith::api::graphql {

/// Answers the __schema and __type fields of one request. The type graph has cycles, so a short query can select an
/// exponential number of values. The output is therefore limited to a few times a full description of the schema.
class Introspection {
  public:
    Introspection(const TypeSystem& types, std::string& out);

    /// Appends the JSON value of a field with Source::kIntrospection. Fails with 54001 above the limit.
    Status write(const SelectedField& selected);

  private:
    template <class Subject>
    Status object(const SelectedField& selected, const Subject& subject);
    template <class Subject>
    Status list(const SelectedField& selected, const std::vector<Subject>& subjects);
    Status member(const SelectedField& selected, const TypeSystem& types);
    Status member(const SelectedField& selected, const TypeRef& type);
    Status member(const SelectedField& selected, const Field& field);
    Status member(const SelectedField& selected, const DirectiveDefinition& directive);
    Status type_or_null(const SelectedField& selected, const NamedType* type);
    Status string_or_null(std::string_view text);
    Status raw(std::string_view json);

    const TypeSystem& types_;
    std::string& out_;
    std::vector<TypeRef> all_types_;
    std::size_t remaining_bytes_ = 1 << 20;
};

}  // namespace aerolith::api::graphql
