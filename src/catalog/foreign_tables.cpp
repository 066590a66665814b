#include "catalog/foreign_tables.h"

#include "catalog/native_code.h"

namespace aerolith {

ForeignHandler handler_of_server(Oid server, const Catalog& catalog) {
    const RoutinePtr validator =
        catalog.routines().find(wrapper_of_server(server, catalog).validator);
    const std::string_view name = validator && validator->native ? validator->native->name() : "";
    if (name == "postgres_fdw_validator") return ForeignHandler::kPostgres;
    return name == "file_fdw_validator" ? ForeignHandler::kFile : ForeignHandler::kNone;
}

Error foreign_access_error(std::string_view operation, Oid server, const Catalog& catalog) {
    if (handler_of_server(server, catalog) != ForeignHandler::kNone)
        return not_supported(operation);
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "foreign-data wrapper \"{}\" has no handler",
                 wrapper_of_server(server, catalog).name);
}

const Routine& foreign_scan_routine() {
    static const RoutinePtr routine = [] {
        FunctionDescriptor function;
        function.name = "foreign_scan";
        function.language = kNativeLanguage;
        function.parameters = {{"", type_oid::kOid}, {"", type_oid::kOid}};
        function.result = type_oid::kRecord;
        function.returns_set = true;
        function.volatility = 's';
        return std::make_shared<Routine>(std::move(function));
    }();
    return *routine;
}

}  // namespace aerolith
