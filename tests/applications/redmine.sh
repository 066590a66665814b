# A Rails application: its migrations, then projects, issues and the pages that show them.
. "$(dirname "$0")/support.sh"
cd /usr/share/redmine
export RAILS_ENV=production REDMINE_LANG=en SCHEMA=$scratch/schema.rb
export DATABASE_URL="postgresql://$PGUSER@${PGHOST//\//%2F}:$PGPORT/$PGDATABASE"
bin/rake db:migrate
bin/rake redmine:load_default_data
bin/rails runner - <<'RUBY'
User.current = admin = User.find_by_login("admin")
Setting.notified_events = []
project = Project.create!(name: "Demo", identifier: "demo")
issue = Issue.create!(project: project, tracker: Tracker.first, author: admin, subject: "A stone has fallen")
Issue.create!(project: project, tracker: Tracker.first, author: admin, subject: "Find it", parent_issue_id: issue.id)
TimeEntry.create!(issue: issue, user: admin, author: admin, hours: 1.5, spent_on: Date.today, activity: TimeEntryActivity.first)
raise "a second ADMIN is valid" if User.new(login: "ADMIN", firstname: "a", lastname: "b", mail: "a@example.test").valid?

browser = ActionDispatch::Integration::Session.new(Rails.application)
browser.host = "localhost"
%w[/issues/1 /issues?set_filter=1&group_by=status&sort=total_spent_hours /search?q=stone /activity /time_entries].each do |path|
  browser.get path
  raise "#{path} does not show the issue" unless browser.response.body.include?("has fallen")
end
project.reload.destroy
raise "issues have outlived their project" if Issue.exists?
RUBY
