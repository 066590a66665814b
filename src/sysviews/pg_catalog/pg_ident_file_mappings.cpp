#include "sysviews/pg_catalog/pg_ident_file_mappings.h"

#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

static IdentFileReader& ident_file_reader() {
    static auto* const reader = new IdentFileReader();
    return *reader;
}

void install_ident_file_reader(IdentFileReader reader) {
    ident_file_reader() = std::move(reader);
}

Status produce_pg_ident_file_mappings(SystemViewContext&, RowBuilder& row) {
    if (!ident_file_reader()) return {};
    const std::vector<IdentFileRow> lines = TRY(ident_file_reader()());
    int number = 0;
    for (const IdentFileRow& line : lines) {
        row.set("line_number", line.line);
        if (line.error.empty())
            row.set("map_number", ++number)
                .set("map_name", line.map)
                .set("sys_name", line.system_user)
                .set("pg_username", line.role);
        else
            row.set("error", line.error);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
