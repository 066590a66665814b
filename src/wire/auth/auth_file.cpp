#include "wire/auth/auth_file.h"

#include <filesystem>

#include "common/uri_text.h"
#include "runtime/disk.h"

namespace aerolith {
namespace {

constexpr int kMaxIncludeDepth = 10;
constexpr std::string_view kAuthBlanks = " \t\r\f";

/// Removes one word from `rest`. Quotes may enclose any part of it, and "" within quotes is a quote.
Result<AuthWord> take_auth_word(std::string_view& rest, std::string_view ends) {
    AuthWord word{.quoted = rest.starts_with('"')};
    bool in_quotes = false;
    for (; !rest.empty(); rest.remove_prefix(1)) {
        const char c = rest.front();
        if (in_quotes && rest.starts_with("\"\"")) {
            word.text += c;
            rest.remove_prefix(1);
        } else if (c == '"') {
            in_quotes = !in_quotes;
        } else if (in_quotes ||
                   (ends.find(c) == ends.npos && kAuthBlanks.find(c) == kAuthBlanks.npos)) {
            word.text += c;
        } else {
            break;
        }
    }
    if (in_quotes) return invalid_auth_line("unterminated quoted name");
    return word;
}

/// A field continues after a word that a comma follows directly.
Result<std::vector<AuthField>> split_auth_fields(std::string_view rest) {
    if (rest.find('\0') != rest.npos) return invalid_auth_line("line contains a zero byte");
    std::vector<AuthField> fields;
    for (bool continues = false;; continues = rest.starts_with(',')) {
        while (!rest.empty() && (rest[0] == ',' || kAuthBlanks.find(rest[0]) != kAuthBlanks.npos))
            rest.remove_prefix(1);
        if (rest.empty() || rest[0] == '#') return fields;
        if (!continues) fields.emplace_back();
        fields.back().push_back(TRY(take_auth_word(rest, ",#")));
    }
}

/// Splits one file, and the files that it includes.
class AuthFileSplitter {
  public:
    AuthFileSplitter(std::string file, AuthIncludes includes, int depth)
        : file_(std::move(file)), includes_(includes), depth_(depth) {}

    std::vector<AuthLine> split(std::string_view text) && {
        for (int number = 1; !text.empty();) {
            AuthLine line{file_, number};
            std::string joined;
            for (bool continues = true; continues && !text.empty(); ++number) {
                std::string_view part = take_before(text, "\n");
                if (part.ends_with('\r')) part.remove_suffix(1);
                continues = part.ends_with('\\');
                joined += part.substr(0, part.size() - continues);
            }
            if (const Status added = add(line, joined); !added.ok())
                lines_.push_back({file_, line.number, {}, std::string(added.error().message())});
        }
        return std::move(lines_);
    }

  private:
    Status add(AuthLine line, std::string_view text) {
        line.fields = TRY(split_auth_fields(text));
        if (line.fields.empty()) return {};
        if (line.fields.size() == 2 && line.fields[0].size() == 1 && line.fields[1].size() == 1) {
            const std::string &directive = line.fields[0][0].text, &name = line.fields[1][0].text;
            if (directive == "include") return include(TRY(path_of(name)));
            if (directive == "include_dir") return include_directory(TRY(path_of(name)));
            if (directive == "include_if_exists") {
                const std::string path = TRY(path_of(name));
                return TRY(system_disk().exists(path)) ? include(path) : Status();
            }
        }
        for (AuthField& field : line.fields) field = TRY(expanded(field));
        lines_.push_back(std::move(line));
        return {};
    }

    Result<std::string> path_of(const std::string& name) const {
        if (includes_ == AuthIncludes::kReject || name.empty())
            return invalid_auth_line("cannot include file \"{}\" here", name);
        return (std::filesystem::path(file_).parent_path() / name).string();
    }

    Result<std::vector<AuthLine>> read(const std::string& path) const {
        if (depth_ >= kMaxIncludeDepth)
            return invalid_auth_line("could not open file \"{}\": maximum nesting depth exceeded",
                                     path);
        const std::string text = TRY(system_disk().read_file(path));
        return AuthFileSplitter(path, includes_, depth_ + 1).split(text);
    }

    Status include(const std::string& path) {
        std::vector<AuthLine> included = TRY(read(path));
        std::ranges::move(included, std::back_inserter(lines_));
        return {};
    }

    Status include_directory(const std::string& path) {
        const std::vector<std::string> names = TRY(system_disk().list(path));
        for (const std::string& name : names)
            if (name.ends_with(".conf") && !name.starts_with('.')) TRY(include(path + "/" + name));
        return {};
    }

    /// Replaces each `@file` by all words of that file.
    Result<AuthField> expanded(const AuthField& field) const {
        AuthField words;
        for (const AuthWord& word : field) {
            if (word.quoted || word.text.size() < 2 || word.text[0] != '@') {
                words.push_back(word);
                continue;
            }
            const std::string path = TRY(path_of(word.text.substr(1)));
            const std::vector<AuthLine> listed = TRY(read(path));
            for (const AuthLine& line : listed) {
                if (!line.error.empty()) return invalid_auth_line("{}", line.error);
                for (const AuthField& more : line.fields)
                    words.insert(words.end(), more.begin(), more.end());
            }
        }
        return words;
    }

    const std::string file_;
    const AuthIncludes includes_;
    const int depth_;
    std::vector<AuthLine> lines_;
};

}  // namespace

Result<AuthWord> take_single_word(std::span<const AuthField>& fields, std::string_view missing,
                                  std::string_view repeated) {
    if (fields.empty() || fields.front().empty())
        return invalid_auth_line("end-of-line before {}", missing);
    const AuthField& field = fields.front();
    if (field.size() > 1) return invalid_auth_line("multiple values specified for {}", repeated);
    fields = fields.subspan(1);
    return field.front();
}

Result<std::vector<std::string>> split_option_list(std::string_view text) {
    const auto skip_blanks = [&] {
        text.remove_prefix(std::min(text.find_first_not_of(kAuthBlanks), text.size()));
    };
    for (std::vector<std::string> list;; text.remove_prefix(1)) {
        skip_blanks();
        list.push_back(TRY(take_auth_word(text, ",")).text);
        skip_blanks();
        if (list.back().empty() || (!text.empty() && text[0] != ','))
            return invalid_auth_line("invalid list syntax");
        if (text.empty()) return list;
    }
}

Error AuthLine::locate(Error failure) const {
    return std::move(failure).context(
        fmt::format("line {} of configuration file \"{}\"", number, file));
}

std::vector<AuthLine> split_auth_file(std::string_view text, const std::string& file,
                                      AuthIncludes includes) {
    return AuthFileSplitter(file, includes, 0).split(text);
}

Result<std::vector<AuthLine>> read_auth_file(const std::string& file) {
    const std::string text = TRY(system_disk().read_file(file));
    return split_auth_file(text, file, AuthIncludes::kRead);
}

}  // namespace aerolith
