import{c as r,d as m,e as p,f as t,g as e}from"./chunk-74BBMR4I.js";import"./chunk-N5T27XTQ.js";import"./chunk-2SP4D3Z5.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
