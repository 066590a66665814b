#pragma once

#include <array>
#include <deque>

#include "api/graphql/language/ast.h"

namespace aerolith::api::schema {
struct Column;
struct Function;
struct Relationship;
struct Table;
}  // namespace aerolith::api::schema

namespace aerolith::api::graphql {

struct NamedType;

/// A named type inside list and non-null wrappers.
struct TypeRef {
    const NamedType* named = nullptr;
    std::string wrappers{};  ///< Outermost first: "![" is the type `[T]!`.

    bool is_non_null() const { return wrappers.starts_with('!'); }
    bool is_list() const { return wrappers.starts_with('[') || wrappers.starts_with("!["); }
    TypeRef unwrapped() const { return {named, wrappers.substr(1)}; }
    TypeRef nullable() const { return is_non_null() ? unwrapped() : *this; }
    TypeRef element() const { return nullable().unwrapped(); }
    /// Returns the type in GraphQL's notation.
    std::string text() const;
};

/// Specifies how the value of a field is computed.
enum class Source {
    kMember,  ///< By its parent, such as a connection, which identifies the field by name.
    kTypeName,
    kIntrospection,
    kColumn,
    kTable,
    kByKey,
    kRelationship,
    kFunction,
    kInsert,
    kUpdate,
    kDelete,
    kChanges,
};

/// A field, an argument, an input field or an enum value, with the catalog object that it represents.
struct Field {
    std::string name;
    TypeRef type{};
    std::string description{};
    Source source = Source::kMember;
    const NamedType* arguments =
        nullptr;  ///< An unlisted input object, or nullptr if there are no arguments.
    const schema::Table* table = nullptr;
    const schema::Column* column = nullptr;
    const schema::Relationship* relationship = nullptr;
    const schema::Function* function = nullptr;
    const std::vector<const schema::Column*>* key = nullptr;
    /// Whether a non-null input becomes a statement parameter and has no other effect on the SQL.
    bool is_parameter = false;
    bool defaults_to_false = false;
};

struct NamedType {
    /// Generated schemas have no interfaces or unions.
    enum class Kind { kScalar, kEnum, kObject, kInputObject };
    /// The representation of a scalar. kNumericString is a string in results, and a string or a number in inputs.
    enum class Format { kString, kBoolean, kInt, kFloat, kNumericString, kJson };

    Kind kind = Kind::kInputObject;
    std::string name{};
    std::string description{};
    Format format = Format::kString;
    bool is_connection = false;
    std::vector<Field> fields{};
    std::map<std::string, std::size_t, std::less<>> positions{};

    /// Adds a field, changing its name as TypeSystem::add() does.
    void add(Field field);
    /// Returns the field called `field`, or nullptr.
    const Field* find(std::string_view field) const;
};

struct DirectiveDefinition {
    std::string name, description;
    std::vector<std::string> locations;
    const NamedType* arguments = nullptr;
};

/// Returns whether `name` is a GraphQL name that is not reserved for introspection.
bool is_valid_name(std::string_view name);

/// A GraphQL schema. It is immutable once built, and can then be shared by threads.
class TypeSystem {
  public:
    /// Creates the built-in scalars and directives, the introspection types, and three root types without fields.
    TypeSystem();
    TypeSystem(const TypeSystem&) = delete;

    /// Adds a type. Invalid characters in `name` are escaped, and a name that is taken gets the suffix _2, _3 and so on.
    NamedType& add(NamedType::Kind kind, std::string_view name, std::string description = {});
    const NamedType& add_scalar(std::string_view name, NamedType::Format format,
                                std::string description);
    /// Returns a new argument list for Field::arguments.
    NamedType& add_arguments(std::vector<Field> arguments = {});
    NamedType& root(OperationKind kind) { return *roots_[static_cast<std::size_t>(kind)]; }

    /// Returns the root type of an operation, or nullptr if it has no fields.
    const NamedType* find_root(OperationKind kind) const;
    /// Returns a type, or nullptr. A type without fields counts as missing, because GraphQL does not allow it.
    const NamedType* find(std::string_view name) const;
    /// Returns a field or meta-field of `parent`, or nullptr.
    const Field* find_field(const NamedType& parent, std::string_view name) const;
    /// Converts a well-formed type such as "[Int!]". `named` is nullptr if the type does not exist.
    TypeRef ref(std::string_view text) const;
    std::vector<const NamedType*> types() const;
    const std::vector<DirectiveDefinition>& directives() const { return directives_; }

  private:
    void add_introspection_types();

    std::map<std::string, NamedType, std::less<>> types_;
    std::deque<NamedType> argument_lists_;
    std::array<NamedType*, 3> roots_{};
    std::vector<Field> meta_fields_;
    std::vector<DirectiveDefinition> directives_;
};

}  // namespace aerolith::api::graphql
