/// Writes the examples that functions document as a script for sql_runner.
#include <fmt/format.h>

#include "features/list.h"
#include "functions/registry.h"

using namespace aerolith;

namespace {

/// As sql_runner shows a value.
std::string shown(std::string_view value) {
    if (value.empty()) return "(empty)";
    std::string line;
    for (char c : value) {
        if (c == '\n')
            line += "\\n";
        else if (c == '\t')
            line += "\\t";
        else
            line += c;
    }
    return line;
}

template <class Functions>
void write_examples(const Functions& functions) {
    for (const auto& function : functions) {
        const FunctionSpec::Example& example = function.spec->example;
        if (example.query.empty()) continue;
        // What has a schema, or an OID above those of PostgreSQL's functions, is ours alone.
        if (!function.signature.schema.empty() || function.spec->oid >= 15000)
            fmt::print("skipif postgresql\n");
        fmt::print("query T\n{}\n----\n{}\n\n", example.query, shown(example.result));
    }
}

}  // namespace

int main() {
    install_all_features();
    write_examples(Registry::instance().all_scalars());
    write_examples(Registry::instance().all_aggregates());
    write_examples(Registry::instance().all_sets());
}
