#include "server/doc/output.h"
#include <algorithm>
#include <cstring>
#include <map>
#include "server/doc/sealed_value.h"
#include "types/text/utf8.h"

namespace aerolith::doc {

namespace {

Status output_status() {
    if (!std::ferror(stdout)) return {};
    return error(SqlState::kIoError, "could not write to standard output: {}",
                 std::strerror(errno));
}

/// Keeps JSON's escapes, so that a document cannot send escape sequences to the terminal.
std::string table_cell(const api::Json& value) {
    constexpr std::size_t kMaxWidth = 60;
    std::string text = is_sealed_value(value) ? "(sealed)" : api::json_text(value);
    if (value.kind == JsonKind::kString) text = text.substr(1, text.size() - 2);
    if (count_characters(text) > kMaxWidth)
        text.replace(character_offset(text, kMaxWidth - 3), text.npos, "...");
    return text;
}

Status print_object_table(const std::vector<api::Json>& objects) {
    constexpr std::size_t kHeaderLines = 2;
    std::map<std::string_view, std::size_t> positions;
    std::vector<std::vector<std::string>> columns;
    std::vector<std::string> lines(kHeaderLines + objects.size());
    for (std::size_t row = 0; row < objects.size(); ++row) {
        for (const JsonMember& member : objects[row].members) {
            const auto [position, is_new] = positions.try_emplace(member.first, columns.size());
            if (is_new)
                columns.emplace_back(lines.size())[0] = table_cell(api::Json::string(member.first));
            columns[position->second][kHeaderLines + row] = table_cell(member.second);
        }
    }
    for (std::vector<std::string>& column : columns) {
        std::size_t width = 0;
        for (const std::string& cell : column) width = std::max(width, count_characters(cell));
        column[1].assign(width, '-');
        for (std::size_t row = 0; row < lines.size(); ++row)
            lines[row] += fmt::format("{:{}}  ", column[row], width);
    }
    for (const std::string& line : lines)
        TRY(print_line(line.substr(0, line.find_last_not_of(' ') + 1)));
    return {};
}

}  // namespace

Status print_line(std::string_view line) {
    std::fwrite(line.data(), 1, line.size(), stdout);
    std::fputc('\n', stdout);
    return output_status();
}

Status flush_output() {
    std::fflush(stdout);
    return output_status();
}

Status print_objects(const std::vector<api::Json>& objects, std::string_view format) {
    if (format == "table" && !objects.empty()) return print_object_table(objects);
    for (const api::Json& object : objects) TRY(print_line(api::json_text(object)));
    return {};
}

ProgressBar::~ProgressBar() {
    if (!is_shown_) return;
    draw();
    std::fputc('\n', stderr);
}

void ProgressBar::advance(std::uint64_t amount) {
    done_ += amount;
    ++documents_;
    const auto now = std::chrono::steady_clock::now();
    if (!is_shown_ || now < next_draw_) return;
    next_draw_ = now + std::chrono::milliseconds(100);
    draw();
}

void ProgressBar::draw() const {
    constexpr std::size_t kWidth = 30;
    std::string bar;
    if (total_ > 0) {
        const std::uint64_t percent = std::min(done_, total_) * 100 / total_;
        bar = fmt::format("[{:.<{}}] {:3}%  ", std::string(percent * kWidth / 100, '#'), kWidth,
                          percent);
    }
    std::fputs(fmt::format("\r{}{} documents", bar, documents_).c_str(), stderr);
}

}  // namespace aerolith::doc
