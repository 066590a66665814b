#pragma once

#include <optional>

#include "parser/ast/create_table.h"
#include "parser/ast/object.h"

// In the options of these statements, Option::name_space is "add", "set" or "drop", or empty, which means "add".
namespace aerolith::ast {

/// A HANDLER or VALIDATOR clause.
struct WrapperFunction {
    bool is_handler = false;
    ObjectName name;  ///< empty after NO
};

struct CreateForeignWrapperStatement : StatementOf<StatementKind::kCreateForeignWrapper> {
    std::string_view name;
    List<WrapperFunction> functions;
    List<Option> options;
};

struct CreateForeignServerStatement : StatementOf<StatementKind::kCreateForeignServer> {
    std::string_view name, wrapper;
    bool if_not_exists = false;
    std::optional<std::string_view> type, version;
    List<Option> options;
};

struct AlterForeignDataWrapperStatement : StatementOf<StatementKind::kAlterForeignDataWrapper> {
    ObjectReference wrapper;
    List<WrapperFunction> functions;
    List<Option> options;
};

struct AlterServerStatement : StatementOf<StatementKind::kAlterServer> {
    ObjectReference server;
    bool sets_version = false;
    std::optional<std::string_view> version;
    List<Option> options;
};

template <StatementKind K>
struct UserMappingStatement : StatementOf<K> {
    RoleSpec role;
    std::string_view server;
    bool is_conditional = false;  ///< IF NOT EXISTS or IF EXISTS
    List<Option> options;
};
using CreateUserMappingStatement = UserMappingStatement<StatementKind::kCreateUserMapping>;
using AlterUserMappingStatement = UserMappingStatement<StatementKind::kAlterUserMapping>;
using DropUserMappingStatement = UserMappingStatement<StatementKind::kDropUserMapping>;

struct ImportForeignSchemaStatement : StatementOf<StatementKind::kImportForeignSchema> {
    std::string_view remote_schema, server, local_schema;
    List<std::string_view> tables;  ///< of LIMIT TO or EXCEPT
    bool excludes_tables = false;
    List<Option> options;
};

}  // namespace aerolith::ast
