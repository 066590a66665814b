// Calls every built-in function, in every schema, with NULL and ill-fitting arguments.
#include <fmt/ranges.h>

#include <map>

#include "harness/server.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

/// Each is tried for every type that can read it. The first that fits is the type's ordinary value.
constexpr std::string_view kLiterals[] = {"1",
                                          "",
                                          "-1",
                                          "2147483647",
                                          "{1}",
                                          "{{NULL}}",
                                          "{}",
                                          "[1,2)",
                                          "{[1,2)}",
                                          "(1,2)",
                                          "((1,2),(3,4))",
                                          "{1,2,3}",
                                          "<(1,2),3>",
                                          "2000-01-01 01:00",
                                          "infinity",
                                          "$",
                                          "10.0.0.1",
                                          "08:00:2b:01:02:03",
                                          "1/1",
                                          "00000000-0000-0000-0000-000000000000",
                                          "pg_class"};
/// For pseudo-types, and in the place of any other argument.
constexpr std::string_view kMisfits[] = {"1",
                                         "'x'::text",
                                         "ROW(1, NULL)",
                                         "ARRAY[[1]]",
                                         "int4range(1, 2)",
                                         "int4multirange()",
                                         "NULL::record",
                                         "NULL::int[]"};

struct Function {
    std::string name, kind;
    bool is_internal = false;
    std::vector<std::string> types;
};

std::vector<Function> all_functions(Client& client) {
    const Answer answer = client.connection().execute(R"(
        SELECT format('%s.%I', pronamespace::regnamespace, proname), prokind, rule = 'internal', coalesce(n, 1),
               format_type(CASE WHEN provariadic <> 0 AND n = pronargs THEN provariadic
                                ELSE proargtypes[n - 1] END, NULL)
        FROM aerolith.access_rules r JOIN pg_proc p ON p.oid = r.oid AND kind = 'function'
             LEFT JOIN generate_series(1, 20) n ON n <= pronargs
        ORDER BY p.oid, n)");
    expect(answer.ok(), answer.summary());
    std::vector<Function> functions;
    for (const Answer::Row& row : answer.rows) {
        if (*row[3] == "1") functions.push_back({*row[0], *row[1], *row[2] == "t", {}});
        if (row[4]) functions.back().types.push_back(*row[4]);
    }
    for (Function& function : functions)  // pg_namespace lists the schema under another name
        if (function.name.starts_with("pg_aerolith.")) function.name.erase(0, 3);
    return functions;
}

class Caller {
  public:
    explicit Caller(Client& client) : connection_(client.connection()) {}

    void try_all(const Function& function) {
        std::vector<std::string> ordinary;
        for (const std::string& type : function.types) ordinary.push_back(values_of(type).front());
        call(function, std::vector<std::string>(ordinary.size(), "NULL"));
        for (std::size_t at = 0; at < ordinary.size(); ++at) {
            std::vector<std::string> arguments = ordinary;
            for (const std::string& value : values_of(function.types[at])) {
                arguments[at] = value;
                call(function, arguments);
            }
        }
    }

    std::size_t calls = 0, results = 0;
    std::vector<std::string> faults;

  private:
    const std::vector<std::string>& values_of(const std::string& type) {
        const auto [known, is_new] = values_.try_emplace(type);
        std::vector<std::string>& values = known->second;
        if (!is_new) return values;
        const bool is_pseudo = type.starts_with("any") || type == "\"any\"" || type == "record";
        for (std::string_view literal : kLiterals)
            if (const std::string value = fmt::format("'{}'::{}", literal, type);
                !is_pseudo && run("SELECT " + value).ok())
                values.push_back(value);
        if (values.empty()) values.assign(std::begin(kMisfits), std::end(kMisfits));
        // An ordinary value has to resolve the call.
        if (type.ends_with("array") && !type.ends_with("nonarray")) values.front() = "ARRAY[1]";
        if (type.ends_with("range"))
            values.front() = type.ends_with("multirange") ? "int4multirange()" : "int4range(1, 2)";
        values.push_back(is_pseudo ? "NULL" : "NULL::" + type);
        return values;
    }

    Answer run(const std::string& sql) {
        Answer answer = connection_.execute(sql);
        expect(connection_.alive() && !answer.timed_out, sql + ": " + answer.summary());
        // PostgreSQL reports these two as internal errors, too.
        const bool is_expected =
            answer.message.starts_with("unrecognized interval typmod") ||
            answer.message.starts_with("unrecognized object type abbreviation");
        if (answer.sqlstate == "XX000" && !is_expected)
            faults.push_back(sql + ": " + answer.summary());
        return answer;
    }

    void call(const Function& function, const std::vector<std::string>& arguments) {
        const std::string text = fmt::format("{}({})", function.name, fmt::join(arguments, ", "));
        // Some calls sleep or compute without end. A timeout is as good an answer as any other error.
        const Answer answer =
            run(fmt::format("SET LOCAL statement_timeout = 200; SELECT {}{} LIMIT 3", text,
                            function.kind == "w" ? " OVER ()" : ""));
        if (function.is_internal && answer.ok()) faults.push_back(text + " is internal, but ran");
        ++calls;
        results += answer.ok();
    }

    Connection& connection_;
    std::map<std::string, std::vector<std::string>> values_;
};

}  // namespace

void every_function(const std::string& binary, const std::string&) {
    const std::unique_ptr<Server> server = start_server({.binary = binary});
    Client client(server->conninfo());
    const std::vector<Function> functions = all_functions(client);
    // The exceptions fail on purpose, write files of the machine, or take long.
    client.ask(
        "CREATE ROLE caller; GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA pg_catalog, aerolith TO "
        "caller; "
        "REVOKE EXECUTE ON FUNCTION aerolith.fail, aerolith.fail_allocations, aerolith.scrub, "
        "lo_export "
        "FROM caller; SET ROLE caller");
    Caller caller(client);
    for (const Function& function : functions) caller.try_all(function);
    fmt::print("{} functions, {} calls, {} with a result\n", functions.size(), caller.calls,
               caller.results);
    expect(caller.faults.empty(), fmt::format("{}", fmt::join(caller.faults, "\n")));
    expect(functions.size() > 1500 && caller.results > caller.calls / 2,
           "too few calls reached a function");
}

}  // namespace aerolith::testing
