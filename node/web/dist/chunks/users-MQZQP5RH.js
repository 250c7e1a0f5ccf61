import{c as r,d as m,e as p,f as t,g as e}from"./chunk-X6MJ6V7O.js";import"./chunk-6IIA3S4W.js";import"./chunk-DQBB65MI.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
