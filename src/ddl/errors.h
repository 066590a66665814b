#pragma once

#include <string_view>

#include "catalog/descriptors.h"
#include "common/error.h"

// PostgreSQL's errors that many DDL statements raise. `kind` names a kind of object, such as "event trigger".
namespace aerolith {

inline Error undefined_object(std::string_view kind, std::string_view name) {
    return error(SqlState::kUndefinedObject, "{} \"{}\" does not exist", kind, name);
}
inline Error undefined_schema(std::string_view name) {
    return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", name);
}
inline Error undefined_database(std::string_view name) {
    return error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist", name);
}
inline Error undefined_column(std::string_view name) {
    return error(SqlState::kUndefinedColumn, "column \"{}\" does not exist", name);
}
inline Error undefined_column(std::string_view name, std::string_view relation) {
    return error(SqlState::kUndefinedColumn, "column \"{}\" of relation \"{}\" does not exist",
                 name, relation);
}

inline Error duplicate_object(std::string_view kind, std::string_view name) {
    return error(SqlState::kDuplicateObject, "{} \"{}\" already exists", kind, name);
}
inline Error duplicate_column(std::string_view name, std::string_view relation) {
    return error(SqlState::kDuplicateColumn, "column \"{}\" of relation \"{}\" already exists",
                 name, relation);
}
inline Error duplicate_constraint(std::string_view name, std::string_view relation) {
    return error(SqlState::kDuplicateObject, "constraint \"{}\" for relation \"{}\" already exists",
                 name, relation);
}
inline Error repeated_column(std::string_view name) {
    return error(SqlState::kDuplicateColumn, "column \"{}\" specified more than once", name);
}
inline Error conflicting_options() {
    return Error(SqlState::kSyntaxError, "conflicting or redundant options");
}

inline Error wrong_object_type(std::string_view name, std::string_view kind) {
    return error(SqlState::kWrongObjectType, "\"{}\" is not a {}", name, kind);
}
/// `problem` completes the message, such as "is not an identity column".
inline Error wrong_column_state(const RelationDescriptor& table, const ColumnDescriptor& column,
                                std::string_view problem) {
    return error(SqlState::kObjectNotInPrerequisiteState, "column \"{}\" of relation \"{}\" {}",
                 column.name, table.name, problem);
}
inline Error permission_denied(std::string_view kind, std::string_view name) {
    return error(SqlState::kInsufficientPrivilege, "permission denied for {} {}", kind, name);
}
inline Error concurrent_update() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to concurrent update");
}

/// Returns the error for dropping `part` without `whole`. Both are descriptions, such as "index i".
inline Error required_by(std::string_view part, std::string_view whole) {
    return error(SqlState::kDependentObjectsStillExist, "cannot drop {} because {} requires it",
                 part, whole)
        .hint(fmt::format("You can drop {} instead.", whole));
}
/// Returns the error for dropping the built-in object that `what` describes.
inline Error required_by_system(std::string_view what) {
    return error(SqlState::kDependentObjectsStillExist,
                 "cannot drop {} because it is required by the database system", what);
}

}  // namespace aerolith
