# All placement rules of the cluster. deploy.sh removes the rules that are not listed here.
policies:
  bank.branch: {exclude: [n1]}
