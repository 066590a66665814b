#include <cstring>
#include <filesystem>
#include <fstream>
#include "server/doc/actions.h"
#include "server/doc/bson_reader.h"
#include "server/doc/output.h"

namespace aerolith::doc {

namespace {

/// Reads one document per line, or the elements of a JSON array. Finds only the boundaries: the server checks the JSON.
class DocumentReader {
  public:
    explicit DocumentReader(std::istream& input) : input_(input) {}

    /// Puts the next line, or the next element as one line, into `line`. Returns false at the end.
    Result<bool> next(std::string& line) {
        if (!std::exchange(has_begun_, true)) {
            while (std::isspace(input_.peek())) blank_lines_ += input_.get() == '\n';
            is_array_ = input_.peek() == '[';
            if (is_array_) input_.get();
            has_ended_ = is_array_ && (input_ >> std::ws).peek() == ']' && input_.get();
        }
        line.clear();
        if (is_array_) return next_element(line);
        // Errors name line numbers, so the lines before the first document count too.
        return blank_lines_-- > 0 || std::getline(input_, line);
    }

  private:
    static Error malformed(std::string_view cause) {
        return error(SqlState::kInvalidTextRepresentation, "could not read the JSON array: {}",
                     cause);
    }

    Result<bool> next_element(std::string& line) {
        if (has_ended_) {
            if ((input_ >> std::ws).eof()) return false;
            return malformed("text follows its end");
        }
        int depth = 0;
        bool is_string = false, is_escaped = false;
        input_ >> std::ws;
        for (char c = 0; input_.get(c); line += c == '\n' ? ' ' : c) {
            if (is_string) {
                if (c == '\n') return malformed("a string contains a line break");
                is_string = is_escaped || c != '"';
                is_escaped = !is_escaped && c == '\\';
            } else if (depth == 0 && (c == ',' || c == ']')) {
                has_ended_ = c == ']';
                if (line.empty()) return malformed("an element is missing");
                return true;
            } else {
                is_string = c == '"';
                depth += (c == '{' || c == '[') - (c == '}' || c == ']');
            }
        }
        return malformed("it does not end");
    }

    std::istream& input_;
    bool has_begun_ = false, is_array_ = false, has_ended_ = false;
    std::int64_t blank_lines_ = 0;
};

/// Seals the fields of one NDJSON line, for the id under which the server will store it.
Result<std::string> sealed_line(const FieldCipher& cipher, const std::string& line,
                                std::uint64_t number) {
    Json document = TRY(parse_object(line, fmt::format("line {}", number)));
    if (!api::find_member(document, "_id"))
        document.members.emplace_back("_id", Json::string(random_document_id()));
    const Json& member = *api::find_member(document, "_id");
    const std::string id = member.is_scalar() ? member.text : member_text(member, "$oid");
    TRY(cipher.seal(document, id));
    return api::json_text(document);
}

Result<Json> upload_lines(Invocation& call, const std::string& path) {
    constexpr std::size_t kChunkBytes = 60'000;
    std::ifstream input;
    std::optional<BsonReader> dump;
    if (call.options.bson || path.ends_with(".bson") || path.ends_with(".bson.gz"))
        dump = TRY(BsonReader::open(path));
    else
        input.open(path);
    auto read_error = [&] {
        return error(SqlState::kIoError, "could not read file \"{}\": {}", path,
                     std::strerror(errno));
    };
    if (!input) return read_error();
    std::error_code is_pipe;
    const std::uintmax_t size = std::filesystem::file_size(path, is_pipe);
    ProgressBar progress(call.options.progress, is_pipe ? 0 : size);
    std::uint64_t number = 0, offset = 0;
    DocumentReader reader(input);
    ApiRequest request{
        "POST",
        collection_path(call.options, call.options.replace ? "import?replace=true" : "import")};
    request.upload = [&]() -> Result<std::string> {
        std::string chunk;
        for (std::string line; chunk.size() < kChunkBytes; chunk += '\n') {
            if (!TRY(dump ? dump->next(line) : reader.next(line))) break;
            ++number;
            if (line.find_first_not_of(" \t\r") == line.npos) continue;
            const std::uint64_t end = dump ? dump->offset() : offset + line.size() + 1;
            progress.advance(end - std::exchange(offset, end));
            if (call.cipher.has_key()) line = TRY(sealed_line(call.cipher, line, number));
            chunk += line;
        }
        if (input.bad()) return read_error();
        return chunk;
    };
    return call.client.send(request);
}

}  // namespace

Status run_import(Invocation& call) {
    if (call.options.create) {
        Status created = run_create(call);
        if (!created.ok() && created.error().diagnostic().custom_code != "42P07") return created;
    }
    const std::string& file = call.options.file;
    const Json response =
        TRY(upload_lines(call, file.empty() || file == "-" ? "/dev/stdin" : file));
    return print_objects({response}, call.options.format);
}

Status run_export(Invocation& call) {
    ApiRequest request{"POST", collection_path(call.options, "export")};
    request.body = api::json_text(TRY(query_body(call.options, call.options.limit)));
    ProgressBar progress(call.options.progress, expected_documents(call));
    request.each_line = [&](std::string_view line) -> Result<bool> {
        std::string decrypted;
        if (call.cipher.has_key()) {
            Json document = TRY(parse_object(line, "an exported line"));
            TRY(call.cipher.open(document, member_text(document, "_id")));
            line = decrypted = api::json_text(document);
        }
        TRY(print_line(line));
        progress.advance();
        return true;
    };
    TRY(call.client.send(request));
    return {};
}

}  // namespace aerolith::doc
