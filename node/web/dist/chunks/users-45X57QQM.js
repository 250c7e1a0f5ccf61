import{c as r,d as m,e as p,f as t,g as e}from"./chunk-ZWXQSUQ6.js";import"./chunk-KAODRJOR.js";import"./chunk-LEF6XHYK.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
