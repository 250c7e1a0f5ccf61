import{b as r,c as m,d as p,e as t,f as e}from"./chunk-L46Q4D35.js";import"./chunk-M4XXTFEK.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
