import{c as r,d as m,e as p,f as t,g as e}from"./chunk-7JR46SGK.js";import"./chunk-ISBEUR5Q.js";import"./chunk-H6HF7ANX.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
