import{b as r,c as m,d as p,e as t,f as e}from"./chunk-A5FY3OOS.js";import"./chunk-MV2RHGJB.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
