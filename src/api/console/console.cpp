#include "api/console/console.h"

namespace aerolith::api {
namespace {

struct ConsoleFile {
    std::string_view name, content;
};

constexpr ConsoleFile kConsoleFiles[] = {
#include "console_files.inc"
};

/// Allows only the console's own files, and makes the browser reject any string that is assigned as markup.
constexpr std::string_view kConsolePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for "
    "'script'";

}  // namespace

Status serve_console_file(Exchange& exchange) {
    const Request& request = exchange.request();
    if (request.method != "GET" && request.method != "HEAD") {
        exchange.set_header("Allow", "GET, HEAD");
        return exchange.reject(
            405, Error(SqlState::kProtocolViolation, "the console accepts only GET and HEAD"));
    }
    const std::string name = request.segments.empty() ? "index.html" : request.segments[0];
    for (const ConsoleFile& file : kConsoleFiles) {
        if (file.name != name || request.segments.size() > 1) continue;
        const char* type = name.ends_with(".js")    ? "javascript"
                           : name.ends_with(".css") ? "css"
                                                    : "html";
        exchange.set_header("Content-Security-Policy", kConsolePolicy);
        return exchange.respond(200, file.content, fmt::format("text/{}; charset=utf-8", type));
    }
    return exchange.reject(404, Error(SqlState::kUndefinedFile, "the console has no such file"));
}

}  // namespace aerolith::api
